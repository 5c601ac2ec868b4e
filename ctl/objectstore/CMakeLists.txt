quorate_room(objectstore
  HEADERS aws_endpoint.h aws_identity.h aws_settings.h aws_signature.h azure_dialect.h azure_store.h bearer_token.h
    check_store.h curl_library.h directory_store.h gcs_dialect.h gcs_store.h google_identity.h http_get.h identity_http.h instant.h
    json_answer.h object_store.h open_azure.h open_gcs.h open_s3.h open_store.h part_buffer.h renewed.h s3_dialect.h
    paged_store.h s3_store.h s3_text.h store_http.h tempo.h
  SOURCES aws_endpoint.cc aws_identity.cc aws_settings.cc aws_signature.cc azure_dialect.cc azure_store.cc
    bearer_token.cc check_store.cc curl_library.cc directory_store.cc gcs_dialect.cc gcs_store.cc google_identity.cc http_get.cc
    identity_http.cc instant.cc json_answer.cc object_store.cc open_azure.cc open_gcs.cc open_s3.cc open_store.cc
    paged_store.cc s3_dialect.cc s3_store.cc s3_text.cc store_http.cc
  USES base io
  LINKS vendor::curl vendor::json)
