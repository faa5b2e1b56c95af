/** A dialog that confirms an irreversible request. */
import { p, strong } from '../core/elements.js';
import { FormDialog } from './dialog.js';
import { toast } from './toast.js';

/**
 * @param {object} props
 * @param {string} props.action the label of the button, such as "Delete user"
 * @param {string} props.subject
 * @param {string} props.effect
 * @param {Ui.Child} [props.details] names what the request affects
 * @param {() => Promise<string>} props.run sends the request, and returns the message to show
 * @param {() => void} props.onClose
 */
export const Confirmation = ({ action, subject, effect, details, run, onClose }) =>
  FormDialog(
    {
      title: `${action}?`,
      label: action,
      danger: true,
      onClose,
      onSubmit: async () => {
        toast(await run());
        onClose();
      },
    },
    p(strong({ class: 'name', dir: 'auto' }, subject)),
    p(effect),
    details,
  );
