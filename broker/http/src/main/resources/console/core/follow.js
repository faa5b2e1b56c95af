/**
 * Follows records as they are written. The node tells with each how far it is, so after a break the next connection goes on there: nothing is missed,
 * and nothing comes twice.
 */
import { get, reached, url } from './api.js';

const FIRST_PAUSE_MS = 500;
const LONGEST_PAUSE_MS = 4000;
const DRAW_MS = 150;

/**
 * Begins with the newest `count` records, or at a position where somebody was before. Calls `onRecords(records)` some times a second at most, the oldest
 * record first; `onState('open' | 'waiting')`; and `onFailure(failure)` when there is no use in trying again. Gives a function that ends it and tells the
 * position.
 */
export function follow(topic, query, { count, position }, { onRecords, onState, onFailure }) {
  const address = (more) => url(['topics', topic, 'records'], { ...query, ...more });
  const given = new AbortController();
  let source;
  let timer;
  let drawing;
  let pause = FIRST_PAUSE_MS;
  let waiting = [];

  const draw = () => {
    drawing = undefined;
    onRecords(waiting);
    waiting = [];
  };

  /** Goes on with `step`, unless the failure of a request says that it is in vain. */
  const later = (step, failure) => {
    if (given.signal.aborted) {
      return;
    }
    if (failure && !failure.passing) {
      onFailure(failure);
      return;
    }
    onState('waiting');
    timer = setTimeout(step, pause);
    pause = Math.min(2 * pause, LONGEST_PAUSE_MS);
  };

  const begin = async () => {
    try {
      const { records, cursor } = await get(address({ from: `last:${count}` }), given.signal);
      position = cursor;
      onRecords(records);
      open();
    } catch (failure) {
      later(begin, failure);
    }
  };

  const open = () => {
    source = new EventSource(address({ lastEventId: position }));
    source.onopen = () => {
      pause = FIRST_PAUSE_MS;
      reached(true);
      onState('open');
    };
    source.addEventListener('position', (event) => {
      position = event.lastEventId;
    });
    source.addEventListener('record', (event) => {
      position = event.lastEventId;
      waiting.push(JSON.parse(event.data));
      drawing ??= setTimeout(draw, DRAW_MS);
    });
    source.onerror = onBreak;
  };

  /** Browsers try again by themselves only after some failures, and do not say what the status was: a small request does. */
  const onBreak = () => {
    source.close();
    onState('waiting');
    get(address({ from: 'latest', limit: 1, maxBytes: 1 }), given.signal).then(
      () => later(open),
      (failure) => later(open, failure),
    );
  };

  if (position === undefined) {
    begin();
  } else {
    open();
  }
  return () => {
    given.abort();
    source?.close();
    clearTimeout(timer);
    clearTimeout(drawing);
    if (waiting.length > 0) {
      draw();
    }
    return position;
  };
}
