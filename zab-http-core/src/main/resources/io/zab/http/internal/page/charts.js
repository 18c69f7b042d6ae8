// The throughput and latency charts, drawn by uPlot.
import {byId, clock, count, duration, element, setText, update} from './dom.js';

const HEIGHT = 132;
const WINDOW_MIN_SECONDS = 30;
const FONT = '11px system-ui, sans-serif';

const colour = name => () => getComputedStyle(document.documentElement).getPropertyValue(name);

let state = null;
let charts = null;
let drawn = '';

/** Marks the moments at which a visitor pressed a button. */
function drawEvents(chart) {
  const {ctx, bbox} = chart;
  ctx.save();
  ctx.font = `${11 * devicePixelRatio}px system-ui, sans-serif`;
  ctx.textAlign = 'right';
  ctx.textBaseline = 'bottom';
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([3 * devicePixelRatio, 3 * devicePixelRatio]);
  let labelledFrom = Infinity;
  for (const event of [...state.events].reverse()) {
    const x = Math.min(chart.valToPos(event.at / 1000, 'x', true), bbox.left + bbox.width);
    if (x < bbox.left) {
      break;
    }
    ctx.strokeStyle = ctx.fillStyle = colour(['kill', 'pause'].includes(event.action) ? '--bad' : '--muted')();
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
    if (x < labelledFrom) {
      const label = `${event.action} ${event.node}`;
      ctx.fillText(label, x, bbox.top - devicePixelRatio);
      labelledFrom = x - ctx.measureText(`${label} `).width;
    }
  }
  ctx.restore();
}

function timeWindow() {
  const to = (state.samples.at(-1)?.at ?? state.now) / 1000;
  return [Math.min((state.samples[0]?.at ?? state.now) / 1000, to - WINDOW_MIN_SECONDS), to];
}

function createChart(id, series, scale, valueAxis) {
  const grid = {stroke: colour('--line'), width: 1};
  const axis = {stroke: colour('--muted'), font: FONT, ticks: {show: false}, grid};
  const target = byId(id);
  const chart = new uPlot({
    width: target.clientWidth,
    height: HEIGHT,
    padding: [16, 24, 0, 0],
    legend: {show: false},
    cursor: {y: false, drag: {x: false}, sync: {key: 'time'}},
    scales: {x: {range: timeWindow}, y: scale},
    axes: [
      {...axis, size: 24, gap: 9, space: 90, values: (_, ticks) => ticks.map(tick => clock(tick * 1000))},
      {...axis, size: 54, space: 24, ...valueAxis},
    ],
    series: [{}, ...series.map(each => ({width: 2, points: {size: 3}, ...each}))],
    hooks: {draw: [drawEvents], setCursor: [hovered => showReadings(hovered.cursor.idx)]},
  }, [[], ...series.map(() => [])], target);
  new ResizeObserver(() => chart.setSize({width: target.clientWidth, height: HEIGHT})).observe(target);
  return chart;
}

/** Returns powers of ten for the latency axis, few enough to stay readable after a long outage. */
function ticksBetween(min, max) {
  const [from, to] = [min, max].map(value => Math.round(Math.log10(value)));
  const stride = Math.ceil((to - from) / 5);
  return Array.from({length: Math.floor((to - from) / stride) + 1}, (_, index) => 10 ** (from + index * stride));
}

function createCharts() {
  const power = (round, value) => 10 ** round(Math.log10(value));
  const decades = (_, min, max) => [power(Math.floor, Math.min(min || 1, 1)), power(Math.ceil, Math.max(max, 11))];
  return {
    throughput: createChart('throughput',
        [{stroke: colour('--follower'), fill: colour('--area')}],
        {range: (_, min, max) => [0, Math.max(10, max * 1.15)]},
        {values: (_, ticks) => ticks.map(tick => tick.toLocaleString('en', {notation: 'compact'}))}),
    latency: createChart('latency',
        // A line alone would not show a second with writes between two without.
        ['--follower', '--warning', '--muted'].map(each => ({stroke: colour(each), points: {show: true, size: 3, fill: colour(each)}})),
        {distr: 3, range: decades},
        {
          splits: (_, index, min, max) => ticksBetween(min, max),
          filter: (_, ticks) => ticks,
          values: (_, ticks) => ticks.map(duration),
        }),
  };
}

/** Shows the values under the pointer, or else the latest ones. */
function showReadings(index) {
  const sample = state.samples[index ?? state.samples.length - 1];
  const unit = state.self === null ? 'writes/s' : 'commits/s';
  update(byId('throughput-now'), sample ?? null, () =>
      sample ? [element('b', '', count(sample.perSecond)), ` ${unit}`] : ['Nothing measured yet']);
  const latencies = ['median', 'p99', 'fsync'].filter(key => sample?.[`${key}Millis`]);
  update(byId('latency-now'), sample ?? null, () => !sample ? ['Nothing measured yet']
      : latencies.length === 0 ? ['No writes in this second']
      : latencies.flatMap(key =>
        [element('span', `key ${key}`, `${key} `, element('b', '', duration(sample[`${key}Millis`]))), ' ']));
}

export function showCharts(next) {
  state = next;
  charts ??= createCharts();
  const demo = state.self === null;
  setText(byId('throughput-hint'), demo
      ? 'Acknowledged writes of the demo\'s clients. The load is light on purpose.'
      : 'Log records that this node saw committed, from all nodes.');
  setText(byId('latency-hint'), demo
      ? 'From a client\'s request until a quorum has fsynced the write, including retries.'
      : 'Commit latency of the writes that were sent to this node, and its median fsync for the writes of all nodes.');
  const key = JSON.stringify([state.samples.at(-1), state.events.at(-1)]);
  if (key !== drawn) {
    drawn = key;
    const column = field => state.samples.map(sample => sample[field]);
    const times = column('at').map(at => at / 1000);
    charts.throughput.setData([times, column('perSecond')]);
    charts.latency.setData([times, column('medianMillis'), column('p99Millis'), column('fsyncMillis')]);
    showReadings(charts.throughput.cursor.idx);
  }
}
