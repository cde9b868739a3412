import type { AdmissionServices } from '../admission/services.ts';
import type { AskingServices } from '../hooks/services.ts';
import type { Core } from '../../calls/core.ts';
import { AccountChooser } from './account-chooser.ts';
import { FailedLogins } from './failed-logins.ts';
import { Guesses } from './password-guesses.ts';
import { KnownDevices } from './known-devices.ts';
import { Logins } from './logins.ts';
import { Nonces } from './nonces.ts';
import { Registrar } from './registrar.ts';
import { UsedAnswers } from './used-answers.ts';

/** Endpoints with a user name and password: their logins and bindings. Its `chooser` takes the place of the given one. */
export interface AccountServices extends AskingServices {
  readonly devices: KnownDevices;
  readonly failedLogins: FailedLogins;
  readonly guesses: Guesses;
  readonly logins: Logins;
  readonly registrar: Registrar;
}

export function buildAccounts(given: Core & AdmissionServices & AskingServices): AccountServices {
  const { chooser, monotonicMs, runtime, tokens } = given;
  const devices = new KnownDevices(monotonicMs);
  const failedLogins = new FailedLogins(given);
  const guesses = new Guesses({ ...given, devices });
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
