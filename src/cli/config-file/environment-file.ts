import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { isUndecoded, NOT_UTF8 } from '../../common/undecoded.ts';
import { loadText } from '../../runtime/load-config.ts';
import type { Problem } from '../../schema/base/problem.ts';

/** The variables in the file `environment` beside a config file. The problems say why a variable may be missing. */
export function environmentBeside(configFile: string): {
  variables: NodeJS.Dict<string>;
  problems: Problem[];
} {
  const file = join(dirname(configFile), 'environment');
  if (!existsSync(file)) return { variables: {}, problems: [] };
  const text = loadText(file);
  if (!text.ok) {
    const problems = text.problems.map((each) => ({
      ...each,
      message: `the variables in ${file} cannot be read: ${each.message}`,
    }));
    return { variables: {}, problems };
  }
  // Like systemd, skip each line that assigns nothing, or that did not decode.
  const lines = text.value.split(/\r\n?|\n/).map((line) => line.trim());
  const isDamaged = (line: string): boolean => isUndecoded(line.replace(/#.*/, ''));
  const assignments = lines.filter((line) => /^(?:export\s+)?\w+\s*=/.test(line) && !isDamaged(line));
  const damaged = lines.findIndex(isDamaged) + 1;
  const message = `${file}:${damaged}: the line ${NOT_UTF8}`;
  return {
    variables: parseEnv(assignments.join('\n')),
    problems: damaged === 0 ? [] : [{ path: '', code: 'CONFIG_VALUE', message }],
  };
}
