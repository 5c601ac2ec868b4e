quorate_library(backup_objectstore
  SOURCES aws_endpoint.cc aws_identity.cc aws_settings.cc aws_signature.cc azure_dialect.cc azure_store.cc
    bearer_token.cc check_store.cc curl_library.cc directory_store.cc gcs_dialect.cc gcs_store.cc google_identity.cc http_get.cc
    identity_http.cc instant.cc json_fields.cc object_store.cc open_azure.cc open_gcs.cc open_s3.cc open_store.cc
    paged_store.cc partial_view.cc s3_dialect.cc s3_store.cc s3_text.cc s3_versions.cc store_http.cc xml_element.cc
  USES base io backup_contract
  LINKS vendor::curl vendor::json vendor::pugixml)
