quorate_library(base
  SOURCES base64.cc bytes.cc check.cc content_md5.cc crc32c.cc digest.cc duration.cc json_nesting.cc json_text.cc log_rate_limiter.cc log.cc result.cc
    gunzipper.cc prefix_quotas.cc quantity.cc rfc3339.cc signature.cc strings.cc text_codec.cc unfit_reason.cc utf8.cc wake_batch.cc
  LINKS vendor::json vendor::spdlog vendor::openssl vendor::zlib)
