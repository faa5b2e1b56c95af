/** Loads data from the REST API, and refreshes it while the browser tab is visible. */
import { call, toFailure } from './api.js';
import { useEffect, useState } from './elements.js';

/** @import { Failure } from './api.js' */

/**
 * @template T
 * @typedef {{ data?: T, failure?: Failure, reload: () => void }} Loaded
 */

const RETRY_MS = 2000;

/** @returns {Promise<void>} */
const whenVisible = () =>
  new Promise((resolve) => {
    if (!document.hidden) {
      resolve();
      return;
    }
    const check = () => {
      if (!document.hidden) {
        document.removeEventListener('visibilitychange', check);
        resolve();
      }
    };
    document.addEventListener('visibilitychange', check);
  });

/**
 * Loads a resource. After a retriable failure, it keeps the previous data and retries.
 * @template T
 * @param {string | undefined} path the resource, or undefined to load nothing
 * @param {number} refreshMs the refresh interval, or 0 to load once
 * @param {object} [body] makes the request a POST, for a read whose arguments do not fit in a URL
 * @returns {Loaded<T>}
 */
export function useLoad(path, refreshMs = 0, body = undefined) {
  const request = `${path} ${JSON.stringify(body)}`;
  const [state, setState] = useState(/** @type {{ request?: string, data?: T, failure?: Failure }} */ ({}));
  const [reloads, setReloads] = useState(0);
  useEffect(() => {
    if (!path) {
      return undefined;
    }
    const controller = new AbortController();
    /** @type {number | undefined} */
    let timer;
    /** @param {number} ms */
    const schedule = (ms) => {
      timer = setTimeout(() => whenVisible().then(() => (controller.signal.aborted ? undefined : load())), ms);
    };
    const load = async () => {
      try {
        /** @type {T} */
        const data = await call(body ? 'POST' : 'GET', path, { body, signal: controller.signal, readOnly: true });
        if (!controller.signal.aborted) {
          setState({ request, data });
          if (refreshMs > 0) {
            schedule(refreshMs);
          }
        }
      } catch (error) {
        if (!controller.signal.aborted) {
          const failure = toFailure(error);
          setState((old) => ({ request, data: failure.retriable && old.request === request ? old.data : undefined, failure }));
          if (failure.retriable) {
            schedule(RETRY_MS);
          }
        }
      }
    };
    load();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [request, refreshMs, reloads]);
  const { data, failure } = state.request === request ? state : {};
  return { data, failure, reload: () => setReloads((old) => old + 1) };
}
