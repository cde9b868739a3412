import { expect, test } from '@jest/globals';
import ts from 'typescript';
import { ROOT } from '../../scripts/repository.ts';

const MAX_SERVICES = 20;
const BUILDER = /\/(services|pod|main)\.ts$/;

/** For each class and function of the proxy, the services that its parameters offer. */
function servicesByUser(): Map<string, Set<string>> {
  const entry = `${ROOT}src/proxy/main.ts`;
  const { config } = ts.readConfigFile(`${ROOT}tsconfig.json`, ts.sys.readFile);
  const program = ts.createProgram([entry], ts.parseJsonConfigFileContent(config, ts.sys, ROOT).options);
  const checker = program.getTypeChecker();
  const pod = program
    .getSourceFile(`${ROOT}src/proxy/pod.ts`)
    .statements.find(({ name }) => name?.text === 'Pod');
  const typeOf = (symbol) => checker.getNonNullableType(checker.getTypeOfSymbol(symbol));
  const services = new Set(checker.getTypeAtLocation(pod).getProperties().map(typeOf));
  const isService = (type) => services.has(type) || type.isClass();

  /** A bundle has a service among its members, each of which counts. Those of a nested bundle count one by one. */
  const reached = (name, type, depth = 0): string[] => {
    if (isService(type)) return [name];
    const members =
      type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection) ? type.getProperties() : [];
    if (depth > 2 || !members.some((member) => services.has(typeOf(member))))
      return depth === 0 ? [] : [name];
    return members.flatMap((member) => reached(member.name, typeOf(member), depth + 1));
  };

  const users = new Map();
  for (const { fileName, statements } of program.getSourceFiles()) {
    if (!fileName.startsWith(`${ROOT}src/proxy/`) || BUILDER.test(fileName)) continue;
    for (const statement of statements) {
      const user = ts.isClassDeclaration(statement)
        ? statement.members.find(ts.isConstructorDeclaration)
        : statement;
      const given = (user?.parameters ?? []).map((each) => [
        each.name.getText(),
        checker.getTypeAtLocation(each),
      ]);
      // What a class is made for, such as its call, is no service.
      const names = given.flatMap(([name, type]) =>
        type.isClass() && !services.has(type) ? [] : reached(name, type),
      );
      if (names.length > 0)
        users.set(`${fileName.slice(ROOT.length)} ${statement.name.text}`, new Set(names));
    }
  }
  return users;
}

test(`apart from the builders, no class or function of the proxy can reach more than ${MAX_SERVICES} services`, () => {
  const users = servicesByUser();
  expect(users.get('src/proxy/calls/call-writer.ts CallWriter')).toContain('mesh');
  expect(
    [...users]
      .filter(([, names]) => names.size > MAX_SERVICES)
      .map(([user, names]) => `${user}: ${[...names]}`),
  ).toEqual([]);
}, 120_000);
