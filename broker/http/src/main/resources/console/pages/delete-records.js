/** The form that deletes the oldest records of a topic, or all of them. */
import { p, strong } from '../core/elements.js';
import { callConfirmed } from '../parts/effect.js';
import { toast } from '../parts/toast.js';
import { FormDialog } from '../parts/dialog.js';
import { PositionFields, SelectedPosition, positionOf } from '../parts/position-fields.js';

/** @param {{ topic: Api.Topic, onDeleted: () => void, onClose: () => void }} props */
export const DeleteRecords = ({ topic, onDeleted, onClose }) =>
  FormDialog(
    {
      title: 'Delete records',
      label: 'Continue',
      onClose,
      onSubmit: async (fields) => {
        const query = { before: await positionOf(fields), partition: fields.partition };
        const details = SelectedPosition(fields.partition, query.before);
        if (await callConfirmed('DELETE', ['topics', topic.name, 'records'], { action: 'Delete records', subject: topic.name, query, details })) {
          toast('The records were deleted.');
          onDeleted();
          onClose();
        }
      },
    },
    p(strong({ class: 'name' }, topic.name)),
    p('This permanently deletes records, including those that consumers have not read. The topic and its settings remain.'),
    PositionFields({ title: 'Delete the records before', ends: [['latest', 'End offset: delete all records']] }),
  );
