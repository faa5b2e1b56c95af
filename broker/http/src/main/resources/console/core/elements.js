/**
 * Elements as functions: `div({ class: 'row' }, 'text', span('more'))`. Whatever is not an element is text: nothing here reads markup, so names,
 * keys and values can be shown as they are.
 */
const { h, render, Fragment } = self.preact;
export const { useEffect, useLayoutEffect, useMemo, useRef, useState } = self.preactHooks;
export { render };

const isProperties = (given) => given?.constructor === Object; // elements have no constructor

const element = (type) => (first, ...children) =>
  isProperties(first) ? h(type, first, ...children) : h(type, null, first, ...children);

/** Makes a function with hooks usable like an element. */
export const component = (draw) => element(draw);

export const group = element(Fragment);

export const {
  a, bdi, button, code, datalist, dd, details, dialog, div, dl, dt, fieldset, figcaption, figure, footer, form, h1, h2, h3, header, img, input,
  kbd, label, legend, li, main, nav, ol, option, output, p, path, pre, section, select, small, span, strong, summary, svg, table, tbody, td,
  textarea, th, thead, time, tr, ul,
} = new Proxy({}, { get: (_, name) => element(name) });
