/** The subjects of the schema registry. */
import { a, button, component, code, div, h1, p, useState } from '../core/elements.js';
import { link } from '../core/router.js';
import { formatOf } from '../core/schemas.js';
import { FilterBar, FilterField, List, useList } from '../parts/list.js';
import { Empty, loaded } from '../parts/states.js';
import { RegisterSchema } from './register-schema.js';

/** @import { Loaded } from '../core/load.js' */

const NoSchemas = () =>
  Empty({
    title: 'There are no schemas yet',
    children: p('Register one here, or configure your serializers with ', code({ class: 'name' }, `schema.registry.url=${new URL('.', location.href).href.slice(0, -1)}`), '.'),
  });

export const Schemas = component((/** @type {{ query: Ui.Query }} */ { query: { contains } }) => {
  /** @type {Loaded<Api.SubjectPage>} */
  const list = useList(['subjects'], { contains });
  const [registering, setRegistering] = useState(false);
  return [
    div({ class: 'title' }, h1({ tabIndex: -1 }, 'Schemas'), button({ type: 'button', class: 'primary', onClick: () => setRegistering(true) }, 'Register schema')),
    FilterBar(FilterField('Subject contains')),
    loaded(list, (page) =>
      List({
        page,
        noun: 'subject',
        empty: NoSchemas(),
        label: 'Subjects',
        rows: page.subjects,
        keyOf: ({ subject }) => subject,
        columns: [
          { title: 'Subject', kind: 'name', sort: ({ subject }) => subject, cell: ({ subject }) => a({ href: link(['schemas', subject]), dir: 'auto' }, subject) },
          { title: 'Format', sort: formatOf, cell: formatOf },
          { title: 'Latest version', kind: 'number', sort: ({ version }) => version, cell: ({ version }) => version },
          { title: 'Schema ID', kind: 'number wide', sort: ({ id }) => id, cell: ({ id }) => id },
        ],
      }),
    ),
    registering && RegisterSchema({ onClose: () => setRegistering(false) }),
  ];
});
