/** Lines over time. One scale for all lines of a chart; a reader without eyes hears the latest values and the highest. */
import { component, div, figcaption, figure, path, span, svg, useState } from '../core/elements.js';
import { clock, clockSeconds } from '../core/format.js';

const SECONDS_BELOW_MS = 10 * 60_000; // in minutes alone the ends of a short time look the same
const WIDTH = 1000;
const HEIGHT = 100;

const known = (values) => values.filter(Number.isFinite);

/** A round number that is not below the given one; `unit` is what a larger unit has of a smaller one. */
export function ceiling(number, unit = 1000) {
  if (!(number > 0)) {
    return 1;
  }
  const scale = unit ** Math.max(0, Math.floor(Math.log(number) / Math.log(unit)));
  const power = scale * 10 ** Math.floor(Math.log10(number / scale));
  return [1, 1.5, 2, 3, 4, 5, 6, 8, 10].map((step) => step * power).find((round) => round >= number * 0.999) ?? 10 * power;
}

/** A line with gaps where nothing is known. */
function line(values, top) {
  const step = WIDTH / Math.max(1, values.length - 1);
  let drawing = false;
  return values
    .map((value, index) => {
      if (!Number.isFinite(value)) {
        drawing = false;
        return '';
      }
      const move = drawing ? 'L' : 'M';
      drawing = true;
      return `${move}${(index * step).toFixed(1)} ${(HEIGHT - (value / top) * HEIGHT).toFixed(2)}`;
    })
    .join('');
}

/** `series` are `{ name, values }` that begin at `fromMs`, a value for each `stepMs`; `format` makes a text of a value. */
export const Chart = component(({ title, series, fromMs, stepMs, format, unit }) => {
  const [at, setAt] = useState();
  const length = Math.max(0, ...series.map(({ values }) => values.length));
  const highest = Math.max(0, ...series.flatMap(({ values }) => known(values)));
  const top = ceiling(highest, unit);
  const timeOf = length * stepMs < SECONDS_BELOW_MS ? clockSeconds : clock;
  const shown = at !== undefined && at < length ? at : undefined;
  const valueOf = (values) => format(shown === undefined ? known(values).at(-1) : values[shown]);
  const point = (event) => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    setAt(Math.max(0, Math.min(length - 1, Math.round(((event.clientX - left) / width) * (length - 1)))));
  };
  return figure(
    { class: 'chart' },
    figcaption(
      span({ class: 'title' }, title),
      series.map(({ name, values }, index) => span({ class: `key line-${index + 1}` }, name, ' ', span({ class: 'value' }, valueOf(values)))),
      shown !== undefined && span({ class: 'at' }, timeOf(fromMs + shown * stepMs)),
    ),
    div(
      { class: 'plot', onPointerMove: point, onPointerLeave: () => setAt(undefined) },
      span({ class: 'top' }, format(top)),
      svg(
        { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': `${title}, at most ${format(highest)}` },
        path({ class: 'grid', d: `M0 0H${WIDTH}M0 ${HEIGHT / 2}H${WIDTH}M0 ${HEIGHT}H${WIDTH}` }),
        series.map(({ values }, index) => path({ class: `line line-${index + 1}`, d: line(values, top) })),
        shown !== undefined && path({ class: 'cursor', d: `M${(shown * WIDTH) / Math.max(1, length - 1)} 0V${HEIGHT}` }),
      ),
    ),
    div({ class: 'times', 'aria-hidden': 'true' }, span(timeOf(fromMs)), span(timeOf(fromMs + (length * stepMs) / 2)), span(timeOf(fromMs + length * stepMs))),
  );
});
