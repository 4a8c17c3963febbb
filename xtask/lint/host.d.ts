// The host provides these modules to a component at run time.
declare module "apex:*";
declare module "wasi:*";
