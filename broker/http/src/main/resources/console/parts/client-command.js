/** A command for the terminal that talks to this cluster, with the address that its clients use. */
import { component } from '../core/elements.js';
import { url } from '../core/api.js';
import { useLoad } from '../core/load.js';
import { Command } from './states.js';

const USUAL = ['127.0.0.1:9092', 'localhost:9092'];

const addressOf = ({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** `text(address, option)` makes the command; the option is for `bin/braid`, which finds the usual address by itself. */
export const ClientCommand = component(({ about, text }) => {
  const { data } = useLoad(url(['overview']));
  const broker = data?.brokers.find(({ id }) => id === data.nodeId) ?? data?.brokers[0];
  const address = broker ? addressOf(broker) : USUAL[0];
  return Command({ about, text: text(address, USUAL.includes(address) ? '' : ` --bootstrap ${address}`) });
});
