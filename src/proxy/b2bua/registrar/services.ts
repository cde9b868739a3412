import type { AdmissionServices } from '../admission/services.ts';
import type { HookServices } from '../hooks/services.ts';
import type { Core } from '../../calls/core.ts';
import { AccountChooser } from './account-chooser.ts';
import { FailedLogins } from './failed-logins.ts';
import { PasswordGuesses } from './password-guesses.ts';
import { KnownDevices } from './known-devices.ts';
import { Logins } from './logins.ts';
import { Nonces } from './nonces.ts';
import { Registrar } from './registrar.ts';
import { UsedAnswers } from './used-answers.ts';

/** Endpoints with a user name and password: their logins and bindings. Its `chooser` takes the place of the given one. */
export interface RegistrarServices extends HookServices {
  readonly devices: KnownDevices;
  readonly failedLogins: FailedLogins;
  readonly guesses: PasswordGuesses;
  readonly logins: Logins;
  readonly registrar: Registrar;
}

export function buildRegistrar(given: Core & AdmissionServices & HookServices): RegistrarServices {
  const { chooser, monotonicMs, runtime, tokens } = given;
  const devices = new KnownDevices(monotonicMs);
  const failedLogins = new FailedLogins(given);
  const guesses = new PasswordGuesses({ ...given, devices });
  return {
    chooser: new AccountChooser(chooser, given, given.bindingSearch),
    devices,
    failedLogins,
    guesses,
    logins: new Logins({
      ...given,
      failedLogins,
      guesses,
      nonces: new Nonces(runtime, tokens),
      usedAnswers: new UsedAnswers({ ...given, devices }),
    }),
    registrar: new Registrar(given),
  };
}
