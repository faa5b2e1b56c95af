// Runs the protocol's own suite. With several nodes, each request goes to the next one, as behind a load balancer.
import { runConformanceTests } from '@durable-streams/server-conformance-tests';

const urls = process.env.STREAM_URLS.split(',');
const send = globalThis.fetch;
let requests = 0;
globalThis.fetch = (url, options) => send(String(url).replace(urls[0], urls[requests++ % urls.length]), options);

runConformanceTests({ baseUrl: urls[0] });
