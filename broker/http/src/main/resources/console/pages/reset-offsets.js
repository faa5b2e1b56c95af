/** The form that resets the committed offsets of a consumer group. */
import { input, label, option, p, select } from '../core/elements.js';
import { optionalNumber } from '../core/form.js';
import { plural } from '../core/format.js';
import { callConfirmed } from '../parts/effect.js';
import { toast } from '../parts/toast.js';
import { FormDialog } from '../parts/dialog.js';
import { PositionFields, SelectedPosition, positionOf } from '../parts/position-fields.js';

const ENDS = [['earliest', 'Earliest: consume all records again'], ['latest', 'Latest: skip all unconsumed records']];

/** @param {{ group: Api.Group, reload: () => void, onClose: () => void }} props */
export function ResetOffsets({ group, reload, onClose }) {
  const topics = [...new Set(group.partitions.map(({ topic }) => topic))];
  /** @param {Record<string, string>} fields */
  const reset = async (fields) => {
    const topic = fields.topic.trim();
    const body = { to: await positionOf(fields), topic, partition: optionalNumber(fields.partition) };
    const details = SelectedPosition(fields.partition, body.to);
    if (await callConfirmed('POST', ['groups', group.id, 'offsets'], { action: 'Reset offsets', subject: `${group.id} in ${topic}`, body, details })) {
      toast(`The offsets of ${group.id} in ${topic} were reset.`);
      reload();
      onClose();
    }
  };
  return FormDialog(
    { title: 'Reset offsets', label: 'Reset', onSubmit: reset, onClose },
    group.members.length > 0 &&
      p({ class: 'notice' }, `The group has ${plural(group.memberCount, 'active member')}. Stop all consumers first, because their commits would overwrite the reset.`),
    label('Topic', topics.length > 0 ? select({ name: 'topic' }, topics.map((topic) => option({ value: topic }, topic))) : input({ name: 'topic', required: true, spellcheck: false })),
    PositionFields({ title: 'Reset to', ends: ENDS }),
  );
}
