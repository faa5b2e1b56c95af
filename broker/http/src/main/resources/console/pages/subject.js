/** One subject of the schema registry: its versions, their differences and its compatibility level. */
import { a, button, component, div, h1, h2, label, li, option, p, pre, section, select, span, ul, useMemo, useState } from '../core/elements.js';
import { go, link, relink, replace } from '../core/router.js';
import { call } from '../core/api.js';
import { diffLines, hunks } from '../core/diff.js';
import { plural } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { formatOf, referenceLines, registryUrl, textOf } from '../core/schemas.js';
import { Confirmation } from '../parts/confirmation.js';
import { FormDialog } from '../parts/dialog.js';
import { fact } from '../parts/figures.js';
import { colored, JsonView } from '../parts/json-view.js';
import { CopyButton, loaded } from '../parts/states.js';
import { RegisterSchema } from './register-schema.js';

/** @import { Loaded } from '../core/load.js' */

const LEVELS = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];
const LINE_CLASSES = { '+': 'added', '-': 'removed', ' ': '' };

/**
 * Includes the references, because they can be the only difference between two versions.
 * @param {Api.SchemaVersion} version
 */
const comparedText = (version) => [...referenceLines(version).map((line) => `reference ${line}`), textOf(version)].join('\n');

/** Collapses lines that are far from any change, so that a diff starts at its first change. */
const Hunk = component((/** @type {ReturnType<typeof hunks>[0] & { json: boolean }} */ { distant, lines, json }) => {
  const [expanded, setExpanded] = useState(false);
  return [
    distant && button({ type: 'button', class: 'quiet', 'aria-expanded': expanded, onClick: () => setExpanded(!expanded) }, `${expanded ? 'Hide' : 'Show'} ${plural(lines.length, 'unchanged line')}`),
    (!distant || expanded) && lines.map(({ sign, text }) => span({ class: LINE_CLASSES[sign] }, `${sign} `, json ? colored(text) : text, '\n')),
  ];
});

/** @param {Api.SchemaVersion} version */
const isJson = ({ schemaType }) => schemaType !== 'PROTOBUF';

/** @param {Api.SchemaVersion} version */
const SchemaText = (version) => (isJson(version) ? JsonView({ key: version.id, text: textOf(version) }) : pre({ class: 'content', tabIndex: 0 }, textOf(version)));

const Differences = component((/** @type {{ one: Api.SchemaVersion, other: Api.SchemaVersion }} */ { one, other }) => {
  const [older, newer] = one.version < other.version ? [one, other] : [other, one];
  const lines = useMemo(() => diffLines(comparedText(older), comparedText(newer)), [older, newer]);
  const [added, removed] = ['+', '-'].map((wanted) => plural(lines.filter(({ sign }) => sign === wanted).length, 'line'));
  return [
    p({ class: 'hint' }, `From version ${older.version} to ${newer.version}: ${added} added, ${removed} removed.`),
    pre({ key: `${older.version} ${newer.version}`, class: 'content diff', tabIndex: 0 }, hunks(lines).map((hunk) => Hunk({ ...hunk, json: isJson(newer) }))),
  ];
});

/** @param {Api.SchemaVersion} version */
const References = ({ references = [] }) =>
  references.length > 0 &&
  section(h2('References'), ul(references.map(({ name, subject, version }) => li({ class: 'name' }, `${name}: `, a({ href: link(['schemas', subject], { version }) }, `${subject}, version ${version}`)))));

/** @type {(title: string, parameter: string, value: string | number, choices: (string | number)[]) => Ui.Node} */
const VersionChoice = (title, parameter, value, choices) =>
  label(title, select({ value, onChange: (event) => go(relink({ [parameter]: event.currentTarget.value })) }, choices.map((choice) => option({ value: choice }, choice || 'None'))));

const SetCompatibility = component((/** @type {{ subject: string, current?: string, reload: () => void, onClose: () => void }} */ { subject, current, reload, onClose }) => {
  const [compatibility, setCompatibility] = useState(current ?? LEVELS[0]);
  const save = async () => {
    await call('PUT', registryUrl(['config', subject]), { body: { compatibility } });
    reload();
    onClose();
  };
  return FormDialog(
    { title: `Compatibility of ${subject}`, label: 'Save', onSubmit: save, onClose },
    label('Level', select({ value: compatibility, onChange: (event) => setCompatibility(event.currentTarget.value) }, LEVELS.map((value) => option({ value }, value)))),
    p({ class: 'hint' }, 'With BACKWARD, a new version must read the records of the latest one. FORWARD is the reverse, and FULL is both. Transitive levels check all versions.'),
  );
});

/** @type {(version: Api.SchemaVersion, onClose: () => void) => Ui.Node} */
const DeleteVersion = ({ subject, version }, onClose) =>
  Confirmation({
    action: 'Delete version',
    subject: `${subject}, version ${version}`,
    effect: 'Producers that use this version may fail. Consumers can still decode its records, because the registry keeps the schema ID.',
    onClose,
    run: async () => {
      await call('DELETE', registryUrl(['subjects', subject, 'versions', version]));
      replace(link(['schemas']));
      return `Version ${version} of ${subject} was deleted.`;
    },
  });

export const Subject = component((/** @type {{ name: string, query: Ui.Query }} */ { name, query: { version = 'latest', compare = '' } }) => {
  const parts = ['subjects', name, 'versions'];
  /** @type {Loaded<number[]>} */
  const versions = useLoad(registryUrl(parts));
  /** @type {Loaded<Api.SchemaVersion>} */
  const selected = useLoad(registryUrl([...parts, version]));
  /** @type {Loaded<Api.SchemaVersion>} */
  const compared = useLoad(compare && registryUrl([...parts, compare]));
  /** @type {Loaded<{ compatibilityLevel: string }>} */
  const config = useLoad(registryUrl(['config', name], { defaultToGlobal: true }));
  const [dialog, setDialog] = useState('');
  const onClose = () => {
    setDialog('');
    versions.reload();
  };
  const numbers = [...(versions.data ?? [])].reverse();
  return [
    div(
      { class: 'title' },
      h1({ tabIndex: -1, class: 'name', dir: 'auto' }, name),
      selected.data &&
        div(
          { class: 'actions' },
          CopyButton({ text: textOf(selected.data), label: 'Copy schema' }),
          button({ type: 'button', class: 'primary', onClick: () => setDialog('register') }, 'New version'),
          config.data && button({ type: 'button', onClick: () => setDialog('compatibility') }, 'Set compatibility'),
          button({ type: 'button', onClick: () => setDialog('delete') }, 'Delete version'),
        ),
    ),
    numbers.length > 0 &&
      div(
        { class: 'versions' },
        VersionChoice('Version', 'version', version === 'latest' ? numbers[0] : version, numbers),
        numbers.length > 1 && VersionChoice('Compare with', 'compare', compare, ['', ...numbers]),
      ),
    loaded(selected, (one) => [
      p(
        { class: 'facts' },
        one.subject !== name && fact('Alias of', a({ href: link(['schemas', one.subject]) }, one.subject)),
        fact('Format', formatOf(one)),
        fact('Schema ID', one.id),
        config.data && fact('Compatibility', config.data.compatibilityLevel),
      ),
      compare ? loaded(compared, (other) => Differences({ one, other })) : SchemaText(one),
      References(one),
      dialog === 'register' && RegisterSchema({ base: one, onClose }),
      dialog === 'compatibility' && SetCompatibility({ subject: one.subject, current: config.data?.compatibilityLevel, reload: config.reload, onClose }),
      dialog === 'delete' && DeleteVersion(one, onClose),
    ]),
  ];
});
