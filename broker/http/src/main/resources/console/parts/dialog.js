/** Modal dialogs, either a side panel or a centered box. The browser traps the focus in them and restores it afterwards. */
import { button, component, dialog, div, footer, form, h2, header, useLayoutEffect, useRef, useState } from '../core/elements.js';
import { toFailure } from '../core/api.js';
import { fieldsOf } from '../core/form.js';
import { ErrorMessage } from './states.js';

/** @import { Failure } from '../core/api.js' */

/** @typedef {{ title: string, actions?: Ui.Child, onClose: () => void, kind?: 'panel' | 'modal', children?: Ui.Child }} DialogProps */

export const Dialog = component((/** @type {DialogProps} */ { title, actions, onClose, kind = 'panel', children }) => {
  /** @type {Ui.Ref<HTMLDialogElement>} */
  const ref = useRef(null);
  const edited = useRef(false);
  useLayoutEffect(() => {
    const element = /** @type {HTMLDialogElement} */ (ref.current);
    element.showModal();
    // Never focus a button, or a field of an irreversible form, because Enter could submit it by accident.
    /** @type {HTMLElement | null} */
    const field = element.querySelector('form:not(:has(.danger)) :is(input, textarea, select)');
    (field ?? element.querySelector('h2'))?.focus();
    return () => element.close();
  }, []);
  return dialog(
    {
      ref,
      class: kind,
      'aria-label': title,
      onCancel: (event) => {
        // A dismissed file picker also sends this event.
        if (event.target === ref.current) {
          event.preventDefault();
          onClose();
        }
      },
      onInput: () => {
        edited.current = true;
      },
      // A click outside is easily accidental, for example as the second half of the double click that opened the dialog.
      onMouseDown: (event) => event.target === ref.current && event.detail < 2 && !edited.current && onClose(),
    },
    div(
      { class: 'frame' },
      header(
        h2({ tabIndex: -1 }, title),
        div({ class: 'actions' }, actions, button({ type: 'button', class: 'quiet', 'aria-label': 'Close', onClick: onClose }, '✕')),
      ),
      children,
    ),
  );
});

/**
 * @typedef {object} FormDialogProps
 * @property {string} title
 * @property {string} label the label of the submit button
 * @property {boolean} [danger] whether the action is irreversible
 * @property {boolean} [waiting] whether the form cannot be submitted yet
 * @property {(fields: Record<string, string>) => Promise<void>} onSubmit the dialog shows any error that it throws
 * @property {() => void} onClose
 * @property {Ui.Child} [children]
 */

/**
 * A response can arrive between the two clicks of a double click, so a disabled button does not prevent a second request.
 * @param {MouseEvent} event
 */
const ignoreSecondClick = (event) => event.detail > 1 && event.preventDefault();

/** @param {KeyboardEvent} event */
const ignoreHeldEnter = (event) => event.repeat && event.key === 'Enter' && !(event.target instanceof HTMLTextAreaElement) && event.preventDefault();

/** A form or a confirmation. */
export const FormDialog = component((/** @type {FormDialogProps} */ { title, label, danger, waiting, onSubmit, onClose, children }) => {
  const [failure, setFailure] = useState(/** @type {Failure | undefined} */ (undefined));
  const [busy, setBusy] = useState(false);
  const sending = useRef(false); // changes before the button is disabled
  /** @param {Event & { currentTarget: HTMLFormElement }} event */
  const submit = async (event) => {
    event.preventDefault();
    if (sending.current) {
      return;
    }
    sending.current = true;
    setBusy(true);
    setFailure(undefined);
    try {
      await onSubmit(fieldsOf(event.currentTarget));
    } catch (error) {
      setFailure(toFailure(error));
    }
    sending.current = false;
    setBusy(false);
  };
  return Dialog(
    { title, onClose, kind: 'modal' },
    form(
      { onSubmit: submit, onKeyDown: ignoreHeldEnter },
      children,
      failure && ErrorMessage({ failure }),
      footer(
        button({ type: 'button', onClick: onClose }, 'Cancel'),
        button({ type: 'submit', class: danger ? 'danger' : 'primary', disabled: busy || waiting, onClick: ignoreSecondClick }, busy ? 'Working…' : label),
      ),
    ),
  );
});
