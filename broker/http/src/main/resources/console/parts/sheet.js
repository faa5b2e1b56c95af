/** Dialogs: a sheet at the side over the page, and a question. The browser keeps the focus in them, and gives it back. */
import { button, component, dialog, div, footer, form, h2, header, useLayoutEffect, useRef, useState } from '../core/elements.js';
import { Trouble } from './states.js';

export const Sheet = component(({ title, actions, onClose, kind = 'sheet', children }) => {
  const frame = useRef();
  useLayoutEffect(() => {
    const shown = frame.current;
    shown.showModal();
    (shown.querySelector('form :is(input, textarea, select)') ?? shown.querySelector('h2')).focus(); // never a button that does something
    return () => shown.close();
  }, []);
  return dialog(
    {
      ref: frame,
      class: kind,
      'aria-labelledby': `${kind}-title`,
      onCancel: (event) => {
        event.preventDefault();
        onClose();
      },
      onMouseDown: (event) => event.target === frame.current && onClose(),
    },
    div(
      { class: 'frame' },
      header(
        h2({ id: `${kind}-title`, tabIndex: -1 }, title),
        div({ class: 'actions' }, actions, button({ type: 'button', class: 'quiet', 'aria-label': 'Close', onClick: onClose }, '✕')),
      ),
      children,
    ),
  );
});

/**
 * Asks before something is done that cannot be undone, or a form that does something: `act` returns a promise, and what it fails with is shown.
 */
export const Question = component(({ title, label, danger, act, onClose, children }) => {
  const [failure, setFailure] = useState();
  const [busy, setBusy] = useState(false);
  const submit = async (event) => {
    event.preventDefault();
    setBusy(true);
    setFailure(undefined);
    try {
      await act(new FormData(event.target));
    } catch (problem) {
      setFailure(problem);
    }
    setBusy(false);
  };
  return Sheet(
    { title, onClose, kind: 'question' },
    form(
      { onSubmit: submit },
      children,
      failure && Trouble({ failure }),
      footer(
        button({ type: 'button', onClick: onClose }, 'Cancel'),
        button({ type: 'submit', class: danger ? 'danger' : 'primary', disabled: busy }, busy ? 'Working …' : label),
      ),
    ),
  );
});
