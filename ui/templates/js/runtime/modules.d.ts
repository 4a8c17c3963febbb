declare module 'promise-polyfill';
