/**
 * Returns the text fields of a form by name.
 * @param {HTMLFormElement} form
 * @returns {Record<string, string>}
 */
export const fieldsOf = (form) => Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value)]));

/**
 * Parses an optional number field.
 * @param {string | undefined} text
 */
export const optionalNumber = (text) => (text ? Number(text) : undefined);
