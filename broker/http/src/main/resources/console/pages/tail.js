/** The newest records of a topic, and those that are written while somebody looks. */
import { button, component, div, p, span, useEffect, useRef, useState } from '../core/elements.js';
import { many } from '../core/format.js';
import { follow } from '../core/follow.js';
import { RecordTable } from '../parts/record-table.js';
import { Trouble } from '../parts/states.js';

const FIRST = 50;
const FIRST_SEARCHED = 1000; // of each partition
const MOST = 300; // that stay in the page

const STATES = { loading: 'Loading', open: 'Following', waiting: 'Waiting for the node', paused: 'Paused' };

export const Tail = component(({ topic, query, filtered, hrefOf, nothing }) => {
  const [records, setRecords] = useState([]);
  const [seen, setSeen] = useState(0);
  const [state, setState] = useState('loading');
  const [failure, setFailure] = useState();
  const [paused, pause] = useState(false);
  const position = useRef();
  useEffect(() => {
    if (paused) {
      setState('paused');
      return undefined;
    }
    const begin = { count: filtered ? FIRST_SEARCHED : FIRST, position: position.current };
    const end = follow(topic.name, query, begin, {
      onRecords: (more) => {
        setRecords((old) => [...more.slice(-MOST).reverse(), ...old].slice(0, MOST));
        setSeen((old) => old + more.length);
      },
      onState: setState,
      onFailure: setFailure,
    });
    return () => {
      position.current = end();
    };
  }, [paused]);
  if (failure) {
    return Trouble({ failure });
  }
  const empty = records.length === 0 && state === 'open' && topic.records === 0;
  return [
    div(
      { class: 'following' },
      span({ role: 'status', class: `state ${state}` }, STATES[state]),
      span({ class: 'seen' }, seen > records.length ? `the last ${records.length} of ${many(seen, 'record')}` : many(seen, 'record')),
      button({ type: 'button', 'data-key': 'f', 'aria-pressed': String(paused), onClick: () => pause(!paused) }, paused ? 'Go on' : 'Pause'),
    ),
    empty && nothing,
    !empty && records.length === 0 && state === 'open' && p({ class: 'hint' }, filtered ? 'None of the newest records fits. One that does will show up here.' : 'What is written from now on shows up here.'),
    records.length > 0 && RecordTable({ records, hrefOf, isView: topic.view !== undefined }),
  ];
});
