import { relative } from 'node:path';
import { cwd } from 'node:process';
import { stripVTControlCharacters } from 'node:util';

/** A test file, as jest gives it to reporters; the message is there where the file itself did not load. */
interface FileResult {
  testFilePath: string;
  testExecError?: { message?: string };
  testResults: { fullName: string; status: string; failureMessages: string[] }[];
}

/** The counts of a run, as jest gives them to reporters. */
interface Results {
  numPassedTests: number;
  numFailedTests: number;
  numPendingTests: number;
  numTodoTests: number;
  numRuntimeErrorTestSuites: number;
  testResults: FileResult[];
}

/** Lines of a failure that are repeated in the summary: what was expected and received, without the stack. */
const MAX_LINES = 14;
/** A failed set-up fails every test of its file. What a process writes at its exit must fit into a pipe. */
const MAX_LINES_OF_FILE = 30;

/** Ends the output with what failed, each line after a ✗, and one plain line of counts for programs to read. */
export default class Totals {
  onRunComplete(_contexts: unknown, results: Results): void {
    // A file that does not load has no tests to fail.
    const failed = results.numFailedTests + results.numRuntimeErrorTestSuites;
    const skipped = results.numPendingTests + results.numTodoTests;
    const lines = results.testResults
      .flatMap((file) => failuresOf(file).slice(0, MAX_LINES_OF_FILE))
      .map((line) => `✗ ${line}\n`);
    // Jest's own summary comes after all other reporters.
    process.once('exit', () => {
      process.stderr.write(
        `${lines.join('')}${results.numPassedTests} passed, ${failed} failed, ${skipped} skipped\n`,
      );
    });
  }
}

function failuresOf({ testFilePath, testExecError, testResults }: FileResult): string[] {
  const file = relative(cwd(), testFilePath);
  const broken = testExecError === undefined ? [] : [file, ...excerptOf(testExecError.message ?? '')];
  return testResults
    .filter(({ status }) => status === 'failed')
    .reduce((lines, { fullName, failureMessages }) => {
      return [...lines, `${file}: ${fullName}`, ...failureMessages.flatMap(excerptOf)];
    }, broken);
}

function excerptOf(message: string): string[] {
  return stripVTControlCharacters(message)
    .split('\n')
    .filter((line) => line.trim() !== '' && !/^\s+at /.test(line))
    .slice(0, MAX_LINES)
    .map((line) => `    ${line}`);
}
