/** The form that produces a record. It stays open for the next one. */
import { a, component, input, label, p, textarea, useState } from '../core/elements.js';
import { link } from '../core/router.js';
import { call, Failure, toFailure, url } from '../core/api.js';
import { optionalNumber } from '../core/form.js';
import { FormDialog } from '../parts/dialog.js';
import { EncodingFields, useTopicSchemas } from '../parts/topic-schemas.js';

/**
 * Parses lines of the form `name: value`.
 * @param {string} text
 */
function parseHeaders(text) {
  return text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const colon = line.indexOf(':');
      if (colon < 1) {
        throw new Failure(`“${line}” is not a valid header. Use name: value, such as source: web.`, 400);
      }
      return { name: line.slice(0, colon).trim(), value: line.slice(colon + 1).trim() };
    });
}

/** @param {string} text */
function jsonWarning(text) {
  if (!/^\s*[{[]/.test(text)) {
    return undefined;
  }
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    return `The value looks like JSON but is not valid: ${toFailure(error).message}. You can produce it only without a schema.`;
  }
}

export const ProduceRecord = component((/** @type {{ topic: Api.Topic, onProduced: () => void, onClose: () => void }} */ { topic, onProduced, onClose }) => {
  const schemas = useTopicSchemas(topic.name);
  const [value, setValue] = useState('');
  const [tombstone, setTombstone] = useState(false);
  const [produced, setProduced] = useState(/** @type {Api.Position | undefined} */ (undefined));
  /** @param {Record<string, string>} fields */
  const produce = async (fields) => {
    setProduced(undefined);
    const body = {
      key: fields.key || null,
      value: tombstone ? null : value,
      headers: parseHeaders(fields.headers),
      partition: optionalNumber(fields.partition),
    };
    // An unchecked box has no field. Without a box, the node selects the encoding.
    const { keySchema = schemas.key && 'none', valueSchema = schemas.value && 'none', keyMessage, valueMessage } = fields;
    /** @type {{ records: Api.Position[] }} */
    const { records } = await call('POST', url(['topics', topic.name, 'records'], { keySchema, valueSchema, keyMessage, valueMessage }), { body });
    setProduced(records[0]);
    onProduced();
  };
  const warning = !tombstone && jsonWarning(value);
  return FormDialog(
    { title: `Produce to ${topic.name}`, label: 'Produce', waiting: schemas.loading, onSubmit: produce, onClose },
    label('Key', input({ name: 'key', placeholder: 'null', spellcheck: false, autocomplete: 'off' })),
    EncodingFields('key', schemas.key),
    label('Value', textarea({ rows: 8, value, disabled: tombstone, spellcheck: false, onInput: (event) => setValue(event.currentTarget.value) })),
    !tombstone && EncodingFields('value', schemas.value),
    warning && p({ class: 'hint' }, warning),
    label(
      { class: 'check' },
      input({ type: 'checkbox', checked: tombstone, onChange: (event) => setTombstone(event.currentTarget.checked) }),
      'Tombstone (a null value deletes the key from a compacted topic)',
    ),
    label('Headers, one per line', textarea({ name: 'headers', rows: 2, spellcheck: false, placeholder: 'source: web' })),
    topic.partitions > 1 && label('Partition', input({ name: 'partition', type: 'number', min: 0, max: topic.partitions - 1, placeholder: 'chosen by key' })),
    p(
      { role: 'status' },
      produced && [
        'Produced to ',
        a({ href: link(['topics', topic.name], { record: `${produced.partition}:${produced.offset}` }) }, `partition ${produced.partition}, offset ${produced.offset}`),
      ],
    ),
  );
});
