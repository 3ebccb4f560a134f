/** The events page's control for sending a sample: none. Only `thidua demo` answers this address with one. */

export {};
