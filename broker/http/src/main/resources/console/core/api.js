/** Requests to the REST API of the node that served this page. */
import { queryString } from './router.js';
import { sentence } from './format.js';

const TIMEOUT_MS = 50_000; // longer than the node's own timeout, whose error is more informative
const GATEWAY_STATUSES = [502, 504]; // a proxy received no response

/** A failed request or invalid input, with a message for the user. */
export class Failure extends Error {
  /**
   * @param {string} message
   * @param {number} status the HTTP status, or 0 if there was no response
   */
  constructor(message, status = 0) {
    super(message);
    this.status = status;
  }

  /** Whether the same request may succeed later. */
  get retriable() {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

/** A change whose response was lost, so that it may have taken effect. */
export class UnknownOutcome extends Failure {}

/**
 * Converts a caught value to a Failure. Unexpected errors are not retriable.
 * @param {unknown} error
 */
export const toFailure = (error) => (error instanceof Failure ? error : new Failure(error instanceof Error ? error.message : String(error), 400));

/** @type {Set<(reachable: boolean) => void>} */
const listeners = new Set();
let wasReachable = true;

/**
 * Calls the listener when the node stops or resumes responding. Returns a function that unsubscribes.
 * @param {(reachable: boolean) => void} listener
 */
export function onReachabilityChange(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** @param {boolean} reachable */
export function setReachable(reachable) {
  if (reachable !== wasReachable) {
    wasReachable = reachable;
    listeners.forEach((listener) => listener(reachable));
  }
}

/**
 * `url(['topics', 'a/b'], { limit: 5 })` returns `v1/topics/a%2Fb?limit=5`. The URL is relative, because a proxy may serve the page under a path prefix.
 * @type {(parts: string[], query?: Ui.Params) => string}
 */
export const url = (parts, query = {}) => `v1/${parts.map(encodeURIComponent).join('/')}${queryString(query)}`;

/**
 * Sends a request and returns the JSON response, or throws a Failure.
 * @template T
 * @param {'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'} method
 * @param {string} path
 * @param {{ body?: object, headers?: Record<string, string>, signal?: AbortSignal, readOnly?: boolean }} options `readOnly` marks a request that changes nothing
 * @returns {Promise<T>}
 */
export async function call(method, path, { body, headers, signal, readOnly = method === 'GET' } = {}) {
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  let response;
  let text;
  try {
    response = await fetch(path, {
      method,
      headers: { ...headers, Accept: 'application/json', ...(body === undefined ? {} : { 'Content-Type': 'application/json' }) },
      body: body === undefined ? undefined : JSON.stringify(body),
      signal: signal && AbortSignal.any ? AbortSignal.any([signal, timeout]) : (signal ?? timeout),
    });
    text = await response.text();
  } catch {
    if (signal?.aborted) {
      throw new Failure('The request was canceled.');
    }
    setReachable(false);
    throw noResponse(readOnly);
  }
  setReachable(true);
  const json = parseJson(text);
  if (json === undefined && GATEWAY_STATUSES.includes(response.status)) {
    throw noResponse(readOnly);
  }
  if (!response.ok) {
    throw new Failure(sentence(json?.error?.message ?? json?.message ?? `The node responded with status ${response.status}.`), response.status);
  }
  return json;
}

/** @type {<T>(path: string, signal?: AbortSignal) => Promise<T>} */
export const get = (path, signal) => call('GET', path, { signal });

/** @param {boolean} readOnly */
const noResponse = (readOnly) =>
  readOnly ? new Failure('The node is not responding.') : new UnknownOutcome('No response arrived, so the change may have taken effect. Check that before you repeat it.');

/** @param {string} text */
function parseJson(text) {
  try {
    return text === '' ? undefined : JSON.parse(text);
  } catch {
    return undefined;
  }
}
