/** A failed call. `code` is for programs. `status` is the HTTP status, if there was an error response. */
export class BraidError extends Error {
  readonly code: string;
  status: number | undefined;
  body: Record<string, unknown> = {};
  retryAfterMs = 0;
  /** Whether an earlier attempt of the call may still reach a node. */
  followsUnanswered = false;

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(`${code}: ${message}`, options);
    this.name = new.target.name;
    this.code = code;
  }
}

/** A condition failed, and nothing was written. */
export class Conflict extends BraidError {}

/** A temporary failure outlasted the retries. A write may have been stored, so repeat it only with the same id. */
export class Unavailable extends BraidError {}

/** Records were erased, deleted or lost, so a read may differ from the records that were written. */
export class IncompleteHistory extends BraidError {}

const KINDS: Record<number, typeof BraidError> = { 410: IncompleteHistory, 412: Conflict, 429: Unavailable, 502: Unavailable, 503: Unavailable, 504: Unavailable };

export async function responseError(response: Response): Promise<BraidError> {
  const Kind = KINDS[response.status] ?? BraidError;
  const text = await response.text();
  let error;
  try {
    const body = JSON.parse(text) as { error: { code: string; message: string } };
    error = new Kind(body.error.code, body.error.message);
    error.body = body;
  } catch { // A proxy has responded.
    error = new Kind(`HTTP_${response.status}`, text.slice(0, 200));
  }
  error.status = response.status;
  error.retryAfterMs = 1000 * Number(response.headers.get('Retry-After')) || 0;
  return error;
}
