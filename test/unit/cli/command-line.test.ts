import { describe, expect, test } from '@jest/globals';
import { CommandLine } from '../../../src/cli/command-line.ts';
import type { CommandSpec } from '../../../src/cli/command-spec.ts';

const SPEC: CommandSpec = {
  group: '',
  operands: ['POD...'],
  summary: '',
  notes: [],
  options: {
    file: { short: 'f', value: 'FILE', repeats: true, help: '' },
    output: { short: 'o', value: 'FORMAT', choices: ['json', 'yaml'], help: '' },
    nodes: { value: 'N', default: '3', help: '' },
    watch: { short: 'w', help: '' },
  },
};

function read(...argv: string[]): CommandLine {
  return new CommandLine(SPEC, argv);
}

describe('CommandLine', () => {
  test('reads operands, flags, values and defaults', () => {
    const line = read('a', '-wf', 'x', '--file=-y', 'b', '--nodes', '-1', '-f', '-');
    expect(line.operands).toEqual(['a', 'b']);
    expect(line.has('watch')).toBe(true);
    expect(line.texts('file')).toEqual(['x', '-y', '-']);
    expect(line.text('nodes')).toBe('-1');
    expect(read('a').text('nodes')).toBe('3');
    expect(read('a').text('output')).toBe('');
  });

  test.each([
    [['a', '--wach'], 'unknown option --wach; did you mean --watch?'],
    [['a', '--colour'], 'unknown option --colour'],
    [['a', '-x'], 'unknown option -x'],
    [['a', '--watch=yes'], '--watch takes no value'],
    [['a', '-o'], '-o needs a value: -o FORMAT'],
    [['a', '-o', '--watch'], '-o needs a value: -o FORMAT'],
    [['a', '-o', 'xml'], '-o must be json or yaml, not xml'],
    [[], 'POD is missing'],
  ])('refuses %j in one line', (argv, message) => {
    expect(() => read(...argv)).toThrow(expect.objectContaining({ name: 'UsageError', message }));
  });

  test('refuses more operands than the command takes, and requires what it needs', () => {
    const spec = {
      ...SPEC,
      operands: ['[A]'],
      options: { f: { value: 'FILE', isRequired: true, help: '' } },
    };
    expect(() => new CommandLine(spec, ['a', 'b', '--f', 'x'])).toThrow('unexpected argument: b');
    expect(() => new CommandLine(spec, ['a'])).toThrow('--f FILE is missing');
  });

  test('asks for nothing else when help is wanted', () => {
    expect(read('--help').wantsHelp).toBe(true);
    expect(read('-h').wantsHelp).toBe(true);
  });
});
