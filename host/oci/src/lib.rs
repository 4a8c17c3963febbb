//! Publishes and downloads tools through OCI registries and HTTPS.
