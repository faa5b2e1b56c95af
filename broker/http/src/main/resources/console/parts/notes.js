/** Short notes at the foot of the page about what was just done; screen readers read them out. */
import { component, div, useEffect, useState } from '../core/elements.js';

const SHOWN_MS = 6000;
let show = () => {};

export const note = (text) => show(text);

export const Notes = component(() => {
  const [text, setText] = useState('');
  useEffect(() => {
    show = setText;
  }, []);
  useEffect(() => {
    const end = text && setTimeout(() => setText(''), SHOWN_MS);
    return () => clearTimeout(end);
  }, [text]);
  return div({ class: 'notes', role: 'status' }, text && div({ class: 'note' }, text));
});
