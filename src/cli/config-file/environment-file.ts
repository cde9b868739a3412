import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { loadText } from '../../runtime/load-config.ts';
import type { Problem } from '../../schema/base/problem.ts';

/** The variables in the file `environment` beside a config file. If that file exists but cannot be read, the problem says why. */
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
  // Like systemd, skip each line that assigns nothing.
  const lines = text.value.split(/[\r\n]/).map((line) => line.trim());
  const assignments = lines.filter((line) => /^(?:export\s+)?\w+\s*=/.test(line));
  return { variables: parseEnv(assignments.join('\n')), problems: [] };
}
