/** The schemas that the registry has for the keys and values of a topic. */
import { a, input, label } from '../core/elements.js';
import { link } from '../core/router.js';
import { useLoad } from '../core/load.js';
import { formatOf, registryUrl } from '../core/schemas.js';
import { fact } from './figures.js';

/** @import { Loaded } from '../core/load.js' */
/** @typedef {{ key?: Api.SchemaVersion, value?: Api.SchemaVersion, loading: boolean }} TopicSchemas */

/**
 * Loads the latest versions. The registry resolves a subject that a prefix rule sets.
 * @param {string} topic
 * @returns {TopicSchemas}
 */
export function useTopicSchemas(topic) {
  /** @type {Loaded<Api.SchemaVersion>[]} */
  const both = ['key', 'value'].map((part) => useLoad(registryUrl(['subjects', `${topic}-${part}`, 'versions', 'latest'])));
  return { key: both[0].data, value: both[1].data, loading: both.some(({ data, failure }) => !data && !failure) };
}

/** @type {(title: string, schema?: Api.SchemaVersion) => Ui.Child} */
export const SchemaFact = (title, schema) => schema && fact(title, a({ href: link(['schemas', schema.subject]), class: 'name' }, schema.subject));

/**
 * The form fields that select the encoding. Their names are the API's parameters.
 * @type {(part: 'key' | 'value', schema?: Api.SchemaVersion) => Ui.Child}
 */
export const EncodingFields = (part, schema) =>
  schema && [
    label(
      { class: 'check' },
      input({ type: 'checkbox', name: `${part}Schema`, value: schema.id, defaultChecked: true }),
      `Encode the ${part} from JSON with version ${schema.version} of its schema (${formatOf(schema)})`,
    ),
    schema.schemaType === 'PROTOBUF' && label(`Message type of the ${part}`, input({ name: `${part}Message`, placeholder: 'the first with all the fields', spellcheck: false })),
  ];
