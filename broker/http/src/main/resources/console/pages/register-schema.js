/** The form that registers a schema. */
import { component, input, label, option, select, textarea, useState } from '../core/elements.js';
import { go, link } from '../core/router.js';
import { call, Failure } from '../core/api.js';
import { FORMATS, referenceLines, registryUrl, textOf } from '../core/schemas.js';
import { FormDialog } from '../parts/dialog.js';
import { toast } from '../parts/toast.js';

/** @param {string} line */
function parseReference(line) {
  const [, name, subject, version] = /^(.+?)\s*=\s*(.+):(\d+)$/.exec(line.trim()) ?? [];
  if (name === undefined) {
    throw new Failure(`“${line}” is not a valid reference. Use name=subject:version, such as shop.Address=address:1.`, 400);
  }
  return { name, subject, version: Number(version) };
}

/** `base` is the version to start from, or undefined for a new subject. */
export const RegisterSchema = component((/** @type {{ base?: Api.SchemaVersion, onClose: () => void }} */ { base, onClose }) => {
  const [schemaType, setSchemaType] = useState(String(base?.schemaType ?? 'AVRO'));
  /** @param {Record<string, string>} fields */
  const register = async (fields) => {
    const subject = base?.subject ?? fields.subject.trim();
    const body = { schemaType, schema: fields.schema, references: fields.references.split('\n').filter((line) => line.trim()).map(parseReference) };
    /** @type {Api.SchemaVersion} */
    const { version } = await call('POST', registryUrl(['subjects', subject, 'versions']), { body });
    toast(`The schema is version ${version} of ${subject}.`);
    onClose();
    go(link(['schemas', subject], { version }));
  };
  return FormDialog(
    { title: base ? `New version of ${base.subject}` : 'Register schema', label: 'Register', onSubmit: register, onClose },
    !base && label('Subject', input({ name: 'subject', required: true, placeholder: 'orders-value', spellcheck: false, autocomplete: 'off' })),
    label('Format', select({ value: schemaType, onChange: (event) => setSchemaType(event.currentTarget.value) }, Object.entries(FORMATS).map(([value, name]) => option({ value }, name)))),
    label('Schema', textarea({ name: 'schema', rows: 14, required: true, defaultValue: base && textOf(base), spellcheck: false })),
    label('References, one per line', textarea({ name: 'references', rows: 2, defaultValue: base && referenceLines(base).join('\n'), spellcheck: false, placeholder: 'name=subject:version' })),
  );
});
