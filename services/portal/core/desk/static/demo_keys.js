/** The keys that any visitor may use, as `{ office, pem }`: none. Only `thidua demo` answers this address with its own list. */

export const DEMO_KEYS = [];
