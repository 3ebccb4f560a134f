/** Requests with a deadline. Without one, a connection that falls silent keeps a page waiting for many minutes. */

const USUAL_SECONDS = 20;

/** Like `fetch`, but it rejects if the response, its body included, has not arrived within `seconds`. */
export async function fetchInTime(address, options = {}, seconds = USUAL_SECONDS) {
  const request = new AbortController();
  const abort = () => request.abort();
  const timer = setTimeout(abort, seconds * 1000);
  options.signal?.addEventListener("abort", abort);
  try {
    const response = await fetch(address, { cache: "no-store", ...options, signal: request.signal });
    // Reading a copy brings the whole body in, and leaves the response to the caller.
    await response.clone().arrayBuffer();
    return response;
  } finally {
    clearTimeout(timer);
    options.signal?.removeEventListener("abort", abort);
  }
}
