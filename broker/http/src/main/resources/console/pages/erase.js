/** The form that erases a topic, a prefix or keys after a preview. Keys never appear in the address, which the browser's history keeps. */
import { component, input, label, option, p, pre, select, textarea, useState } from '../core/elements.js';
import { link, replace } from '../core/router.js';
import { UnknownOutcome, call, url } from '../core/api.js';
import { plural, sentence } from '../core/format.js';
import { TopicsWithPrefix } from '../parts/affected.js';
import { FormDialog } from '../parts/dialog.js';
import { confirmed } from '../parts/effect.js';

const SCOPES = [['keys', 'Keys of a topic'], ['file', 'Keys from a file'], ['topic', 'An entire topic'], ['prefix', 'All topics with a prefix']];
const PREVIEW_KEYS = 5;
const ATTEMPTS = 3;
const RETRY_MS = 1000;
const MAX_FILE_BYTES = 6 << 20; // leaves room for JSON's escapes in a request

/**
 * Reads UTF-8, or UTF-16 with a byte order mark. `File.text` supports only the former.
 * @param {File} file
 */
async function readText(file) {
  if (file.size > MAX_FILE_BYTES) {
    throw new Error(`${file.name} exceeds 6 MiB. Remove the other columns, split the file, or use braid erase.`);
  }
  const reader = new FileReader();
  await new Promise((resolve, reject) => {
    reader.onload = resolve;
    reader.onerror = () => reject(reader.error);
    reader.readAsText(file, 'utf-8');
  });
  const text = String(reader.result);
  if (text.includes('\uFFFD')) {
    throw new Error(`${file.name} is not valid Unicode text. Save it as UTF-8 text or CSV.`);
  }
  return text;
}

/**
 * Starts an erasure. If a response is lost, a repeated request with the same id returns the receipt of the first.
 * @param {object} body
 * @param {string} requestId
 * @returns {Promise<Api.Erasure>}
 */
async function start(body, requestId) {
  for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
    try {
      return await call('POST', url(['erasures']), { body, headers: { 'Idempotency-Key': requestId } });
    } catch (error) {
      if (!(error instanceof UnknownOutcome)) {
        throw error;
      }
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
  throw new UnknownOutcome('No response arrived, so the erasure may have started. Submit this form again to get its receipt. That starts no second erasure.');
}

/** @type {(title: string, name: string) => Ui.Node} */
const Checkbox = (title, name) => label({ class: 'check' }, input({ type: 'checkbox', name }), title);

/** @param {string[]} keys */
const KeyPreview = (keys) => [
  p({ class: 'hint' }, 'Keys match byte for byte. Check that they were read correctly:'),
  pre({ class: 'content' }, keys.slice(0, PREVIEW_KEYS).map((key) => JSON.stringify(key)).join('\n'), keys.length > PREVIEW_KEYS && `\nand ${plural(keys.length - PREVIEW_KEYS, 'more key')}`),
];

export const Erase = component((/** @type {{ topic?: string, onClose: () => void }} */ { topic, onClose }) => {
  const [scope, setScope] = useState('keys');
  const [file, setFile] = useState(/** @type {File | undefined} */ (undefined));
  const [requestId] = useState(() => crypto.getRandomValues(new Uint32Array(4)).join('-'));
  const hasKeys = scope === 'keys' || scope === 'file';
  /** @param {Record<string, string>} fields */
  const onSubmit = async ({ target, text = '', column = '', exact, base64, tombstone, deadline }) => {
    const source = { text: scope === 'file' && file ? await readText(file) : text };
    /** @type {{ keys?: string[] }} */
    const { keys } = hasKeys ? await call('POST', url(['erasure-keys'], { column: column.trim(), exact: Boolean(exact) }), { body: source, readOnly: true }) : {};
    if (keys?.length === 0) {
      throw new Error('There are no keys, so nothing was erased.');
    }
    const body = {
      [scope === 'prefix' ? 'prefix' : 'topic']: target.trim(),
      keys: keys?.map((key) => (base64 ? { base64: key } : key)),
      tombstone: Boolean(tombstone),
      deadline: deadline.trim() || undefined,
    };
    /** @type {Api.Effect & { warnings: string[], matches?: string }} */
    const effect = await call('POST', url(['erasures'], { dryRun: true }), { body, readOnly: true });
    const details = [
      effect.warnings.map((warning) => p({ class: 'notice' }, sentence(warning))),
      effect.matches && p(effect.matches),
      keys && KeyPreview(keys),
      scope === 'prefix' && TopicsWithPrefix({ prefix: target.trim() }),
    ];
    if (await confirmed('Erase permanently', target, effect, details)) {
      const { erasure } = await start(body, requestId);
      replace(link(['erasures', erasure]));
    }
  };
  return FormDialog(
    { title: 'Erase data', label: 'Preview', onSubmit, onClose },
    p('An erasure removes records from all replicas, backups and standbys. No restore can undo it.'),
    label('Scope', select({ value: scope, onChange: (event) => setScope(event.currentTarget.value) }, SCOPES.map(([value, name]) => option({ value }, name)))),
    label(scope === 'prefix' ? 'Prefix' : 'Topic', input({ name: 'target', defaultValue: topic, required: true, spellcheck: false, autocomplete: 'off' })),
    scope === 'keys' && label('Keys, one per line', textarea({ name: 'text', rows: 4, required: true, spellcheck: false, autocomplete: 'off' })),
    scope === 'file' && label('File: one key per line, CSV or a JSON array', input({ type: 'file', required: true, onChange: (event) => setFile(event.currentTarget.files?.[0]) })),
    hasKeys && [
      label('Column', input({ name: 'column', placeholder: 'its header, if the keys are in a table', spellcheck: false })),
      Checkbox('Exact: each line is one key', 'exact'),
      Checkbox('Decode the keys from base64', 'base64'),
      Checkbox('Leave a tombstone for each key, so that consumers delete their copies', 'tombstone'),
      p({ class: 'hint' }, "Keys also match in their encodings with the topic's key schema. Other binary keys require base64."),
    ],
    label('Deadline', input({ name: 'deadline', placeholder: "optional, such as 25d", spellcheck: false })),
  );
});
