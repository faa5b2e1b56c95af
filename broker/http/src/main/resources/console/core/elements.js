/**
 * Preact elements as functions: `div({ class: 'row' }, 'text', span('more'))`. Strings are always rendered as text and never parsed as markup, so
 * names, keys and values need no escaping. The `Ui` and `Api` types are declared in tests/lint/console.d.ts.
 */
const { h, render } = self.preact;
export const { useEffect, useErrorBoundary, useLayoutEffect, useMemo, useRef, useState } = self.preactHooks;
export { render };

/** @type {(value: unknown) => boolean} */
const isProps = (value) => value?.constructor === Object; // Preact's elements have no constructor

/** @type {(type: any) => (first?: any, ...children: Ui.Child[]) => Ui.Node} */
const element = (type) => (first, ...children) => (isProps(first) ? h(type, first, ...children) : h(type, null, first, ...children));

/**
 * Wraps a render function that uses hooks, so that it can be called like an element.
 * @template {object} [Props={}]
 * @param {(props: Props) => Ui.Child} view
 */
export const component = (view) => /** @type {Ui.Component<Props>} */ (element(view));

export const {
  a, button, code, dd, details, dialog, div, dl, dt, figcaption, figure, footer, form, h1, h2, h3, header, img, input, kbd, label, li, main, nav,
  option, output, p, path, pre, section, select, small, span, strong, summary, svg, table, tbody, td, textarea, th, thead, time, tr, ul,
} = new Proxy(/** @type {{ [Tag in keyof Ui.Tags]: Ui.Element<Ui.Tags[Tag]> }} */ ({}), { get: (_, name) => element(name) });
