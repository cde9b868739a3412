import { describe, expect, it } from '@jest/globals';
import { ProxyMetrics } from '../../../../src/proxy/base/metrics.ts';

describe('proxy metrics', () => {
  it('have names of one form, with a help text; counters end in _total, times in _seconds', async () => {
    const metrics = await new ProxyMetrics().registry.getMetricsAsJSON();
    const all = metrics.filter(({ name }) => !/^(?:process|nodejs)_/.test(name));
    expect(all.length).toBeGreaterThan(20);
    for (const { name, help, type } of all) {
      expect(name).toMatch(/^rehome_[a-z][a-z_]*[a-z]$/);
      expect(help.length).toBeGreaterThan(10);
      expect(name.endsWith('_total')).toBe(String(type) === 'counter');
    }
    const histograms = all.filter(({ type }) => String(type) === 'histogram').map(({ name }) => name);
    // A score has no unit.
    expect(histograms.filter((name) => !name.endsWith('_seconds'))).toEqual(['rehome_media_mos']);
  });

  it('start at 0 if the values of their labels are known, so that an alert sees the first increase', async () => {
    const lines = (await new ProxyMetrics().text()).split('\n');
    for (const line of [
      'rehome_calls_lost_total{reason="ringing"} 0',
      'rehome_calls_ended_total{cause="lost"} 0',
      'rehome_unprotected_answers_total{reason="timeout"} 0',
      'rehome_drops_total{reason="internal_error"} 0',
      'rehome_legs_rehomed_total{result="home",cause="dead"} 0',
      'rehome_failover_seconds_count{stage="taken_over"} 0',
      'rehome_key_reloads_total{ring="tokens",outcome="refused"} 0',
    ])
      expect(lines).toContain(line);
  });

  it('count each re-homed leg once, however often they are scraped', async () => {
    const metrics = new ProxyMetrics();
    for (const cause of ['dead', 'handover', 'dead']) metrics.countLegHome(cause);
    await metrics.text();
    metrics.countLegHome('dead');
    const lines = (await metrics.text()).split('\n');
    expect(lines).toContain('rehome_legs_rehomed_total{result="home",cause="dead"} 3');
    expect(lines).toContain('rehome_legs_rehomed_total{result="home",cause="handover"} 1');
  });

  it('are sampled at each scrape, in a registry of their own', async () => {
    const metrics = new ProxyMetrics();
    let samples = 0;
    metrics.onScrape(() => {
      metrics.timers.set(++samples);
    });
    expect(await metrics.text()).toMatch(/^rehome_timers 1$/m);
    expect(await metrics.text()).toMatch(/^rehome_timers 2$/m);
    expect(await new ProxyMetrics().text()).toMatch(/^rehome_timers 0$/m);
  });
});
