/** Brief confirmations at the bottom of the page. Screen readers announce them. */
import { component, div, useEffect, useState } from '../core/elements.js';

const VISIBLE_MS = 6000;

/** @type {(text: string) => void} */
let show = () => {};

/** @param {string} text */
export const toast = (text) => show(text);

export const Toasts = component(() => {
  const [text, setText] = useState('');
  useEffect(() => {
    show = setText;
  }, []);
  useEffect(() => {
    const timer = text ? setTimeout(() => setText(''), VISIBLE_MS) : undefined;
    return () => clearTimeout(timer);
  }, [text]);
  return div({ class: 'toasts', role: 'status' }, text && div({ class: 'toast' }, text));
});
