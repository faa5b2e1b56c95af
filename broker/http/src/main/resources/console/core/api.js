/** Requests to /v1 of the node that served this page. */
import { search } from './address.js';
import { sentence } from './format.js';

const PATIENCE_MS = 50_000; // the node gives up earlier, and says why

/** Why something was not done, in words for people. */
export class Failure extends Error {
  constructor(message, { status = 0, code = '', details = {} } = {}) {
    super(message);
    this.status = status;
    this.code = code;
    this.details = details;
  }

  /** Whether nobody answered. */
  get unreachable() {
    return this.status === 0;
  }

  /** Whether the same request may succeed a little later. */
  get passing() {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

const listeners = new Set();
let reachable = true;

/** Calls `listener(boolean)` when the node stops to answer, and when it answers again. */
export function onReach(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function reached(answers) {
  if (answers !== reachable) {
    reachable = answers;
    listeners.forEach((listener) => listener(answers));
  }
}

/** `url(['topics', 'a/b'], { limit: 5 })` is `v1/topics/a%2Fb?limit=5`, relative to the page, which may be below a proxy's path prefix. */
export const url = (parts, query = {}) => `v1/${parts.map(encodeURIComponent).join('/')}${search(query)}`;

export async function call(method, path, { body, signal, headers = {} } = {}) {
  const end = AbortSignal.timeout(PATIENCE_MS);
  let response;
  let text;
  try {
    response = await fetch(path, {
      method,
      headers: { Accept: 'application/json', ...(body === undefined ? {} : { 'Content-Type': 'application/json' }), ...headers },
      body: body === undefined ? undefined : JSON.stringify(body),
      signal: signal && AbortSignal.any ? AbortSignal.any([signal, end]) : (signal ?? end),
    });
    text = await response.text();
  } catch {
    if (signal?.aborted) {
      throw new Failure('given up');
    }
    reached(false);
    throw new Failure('The node does not answer.');
  }
  reached(true);
  const answer = parsed(text);
  if (!response.ok) {
    const { message, code, ...details } = answer?.error ?? {};
    throw new Failure(sentence(message ?? `The node answered with status ${response.status}.`), { status: response.status, code, details });
  }
  return answer;
}

export const get = (path, signal) => call('GET', path, { signal });

function parsed(text) {
  try {
    return text === '' ? undefined : JSON.parse(text);
  } catch {
    return undefined;
  }
}
