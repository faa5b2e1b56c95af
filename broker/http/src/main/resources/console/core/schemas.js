/** The URLs and terms of the schema registry's REST API. */
import { indentJson } from './json.js';
import { queryString } from './router.js';

export const FORMATS = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

/** @type {(parts: (string | number)[], query?: Ui.Params) => string} */
export const registryUrl = (parts, query = {}) => `${parts.map(encodeURIComponent).join('/')}${queryString(query)}`;

/** @param {{ schemaType?: Api.SchemaType }} schema */
export const formatOf = ({ schemaType = 'AVRO' }) => FORMATS[schemaType];

/** @param {Api.SchemaVersion} version */
export const textOf = ({ schema }) => indentJson(schema) ?? schema.trimEnd();

/** @param {Api.SchemaVersion} version */
export const referenceLines = ({ references = [] }) => references.map(({ name, subject, version }) => `${name}=${subject}:${version}`);
