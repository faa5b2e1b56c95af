/** What a page shows from /v1, kept fresh while somebody looks at it. */
import { get } from './api.js';
import { useEffect, useState } from './elements.js';

const RETRY_MS = 2000;

const looked = () =>
  new Promise((resolve) => {
    if (!document.hidden) {
      resolve();
      return;
    }
    const look = () => {
      if (!document.hidden) {
        document.removeEventListener('visibilitychange', look);
        resolve();
      }
    };
    document.addEventListener('visibilitychange', look);
  });

/**
 * Loads `path`, again every `everyMs` if that is given, and again after a failure that may pass, over which what was loaded stays.
 * Gives `{ data, failure, reload }`; nothing is asked when `path` is empty.
 */
export function useLoad(path, everyMs = 0) {
  const [state, setState] = useState({});
  const [turn, setTurn] = useState(0);
  useEffect(() => {
    if (!path) {
      return undefined;
    }
    const given = new AbortController();
    let timer;
    const later = (ms) => {
      timer = setTimeout(() => looked().then(() => !given.signal.aborted && load()), ms);
    };
    const load = async () => {
      try {
        const data = await get(path, given.signal);
        if (!given.signal.aborted) {
          setState({ path, data });
          if (everyMs > 0) {
            later(everyMs);
          }
        }
      } catch (failure) {
        if (!given.signal.aborted) {
          setState((old) => ({ path, data: failure.passing && old.path === path ? old.data : undefined, failure }));
          if (failure.passing) {
            later(RETRY_MS);
          }
        }
      }
    };
    load();
    return () => {
      given.abort();
      clearTimeout(timer);
    };
  }, [path, everyMs, turn]);
  const { data, failure } = state.path === path ? state : {};
  return { data, failure, reload: () => setTurn((old) => old + 1) };
}
