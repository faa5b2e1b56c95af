/** A shell command that connects to this cluster at its advertised address. */
import { component } from '../core/elements.js';
import { url } from '../core/api.js';
import { useLoad } from '../core/load.js';
import { Command } from './states.js';

/** @import { Loaded } from '../core/load.js' */

/**
 * @typedef {object} ClientCommandProps
 * @property {string} description
 * @property {(address: string, bootstrapFlag: string) => string} text builds the command; the flag for `bin/braid` is empty for the default address
 */

const DEFAULT_ADDRESSES = ['127.0.0.1:9092', 'localhost:9092'];

/** @param {Api.Broker} broker */
const addressOf = ({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`;

export const ClientCommand = component((/** @type {ClientCommandProps} */ { description, text }) => {
  /** @type {Loaded<Api.Overview>} */
  const { data } = useLoad(url(['overview']));
  const broker = data?.brokers.find(({ id }) => id === data.nodeId) ?? data?.brokers[0];
  const address = broker ? addressOf(broker) : DEFAULT_ADDRESSES[0];
  return Command({ description, text: text(address, DEFAULT_ADDRESSES.includes(address) ? '' : ` --bootstrap ${address}`) });
});

/** @param {{ description: string, topic?: string }} props */
export const ProduceCommand = ({ description, topic = 'greetings' }) =>
  ClientCommand({ description, text: (_, bootstrapFlag) => `echo hello | bin/braid produce ${topic}${bootstrapFlag}` });
